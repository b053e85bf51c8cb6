// The addresses of the loopback interface: all of 127.0.0.0/8, and ::1.
#include "network.h"
#include <ifaddrs.h>

typedef union {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
} Address;

#define AT(ip, port) &address(ip, port)->any, sizeof(Address)

static Address *address(const char *ip, int port) {
    static Address it;
    it = (Address){.v4 = {strchr(ip, ':') ? AF_INET6 : AF_INET, htons(port)}};
    inet_pton(it.any.sa_family, ip, it.any.sa_family == AF_INET ? (void *)&it.v4.sin_addr : &it.v6.sin6_addr);
    return &it;
}

static void print_address(const Address *it) {
    char text[INET6_ADDRSTRLEN];
    const void *ip = it->any.sa_family == AF_INET ? (const void *)&it->v4.sin_addr : &it->v6.sin6_addr;
    puts(inet_ntop(it->any.sa_family, ip, text, sizeof text) ?: "none");
}

static void print_ends(int fd) {
    Address local = {0}, peer = {0};
    getsockname(fd, &local.any, &(socklen_t){sizeof local});
    getpeername(fd, &peer.any, &(socklen_t){sizeof peer});
    print_address(&local), print_address(&peer);
}

// Returns a bound socket, which also listens if it is for TCP.
static int server(int type, const char *ip, int port, int is_ipv6_only) {
    int fd = socket(address(ip, 0)->any.sa_family, type, 0);
    setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &is_ipv6_only, sizeof is_ipv6_only);
    // On the real kernel, this keeps a wildcard from being reachable from outside.
    setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, "lo", 3);
    return bind(fd, AT(ip, port)) || (type == SOCK_STREAM && listen(fd, 9)) ? -1 : fd;
}

// Sends a byte from `from`, unless that is null, and a reply. Prints the addresses that both sides see.
static void exchange(int type, const char *from, const char *to, int receiver) {
    printf("from %s to %s\n", from ?: "anywhere", to);
    int sender = socket(address(to, 0)->any.sa_family, type, 0);
    if (from) SHOW(bind(sender, AT(from, 0)));
    if (SHOW(connect(sender, AT(to, port_of(receiver)))) < 0) return;
    print_ends(sender);
    SHOW(write(sender, "x", 1));
    if (!(conditions(sender, 0) & POLLERR) && conditions(receiver, POLLIN) & POLLIN) {
        Address source = {0};
        socklen_t length = sizeof source;
        if (type == SOCK_STREAM) print_ends(receiver = accept(receiver, NULL, NULL));
        SHOW(recvfrom(receiver, buffer, 1, 0, &source.any, &length));
        print_address(&source);
        SHOW(sendto(receiver, "y", 1, 0, &source.any, length));
    }
    READ(read(sender, buffer, 1));
}

// Prints the ancillary data of a datagram to `ip`, and replies with the same, as name servers and QUIC libraries do.
static void describe_datagram(const char *ip) {
    int receiver = server(SOCK_DGRAM, "::", 0, 0), sender = socket(AF_INET6, SOCK_DGRAM, 0);
    int options[] = {IPV6_RECVPKTINFO, IPV6_RECVHOPLIMIT, IPV6_RECVTCLASS, IPV6_DONTFRAG, IPV6_MTU_DISCOVER};
    for (int i = 0; i < 5; i++) SHOW(enable(receiver, IPPROTO_IPV6, options[i]));
    int size = 1280;
    SHOW(setsockopt(receiver, IPPROTO_IPV6, IPV6_MTU, &size, sizeof size));
    SHOW(getsockopt(sender, IPPROTO_IPV6, IPV6_MTU, &size, &(socklen_t){sizeof size}));
    SHOW(connect(sender, AT(ip, port_of(receiver))) ?: write(sender, "x", 1));

    Address source;
    _Alignas(struct cmsghdr) char control[200];
    struct msghdr message = {&source, sizeof source, &(struct iovec){buffer, 1}, 1, control, sizeof control};
    SHOW(recvmsg(receiver, &message, 0));
    for (struct cmsghdr *it = CMSG_FIRSTHDR(&message); it; it = CMSG_NXTHDR(&message, it)) {
        printf("%d %d:", it->cmsg_level, it->cmsg_type);
        for (size_t i = 0; i < it->cmsg_len - CMSG_LEN(0); i++) printf(" %d", CMSG_DATA(it)[i]);
        puts("");
    }
    SHOW(sendmsg(receiver, &message, 0));
    READ(read(sender, buffer, 1));

    SHOW(enable(receiver, IPPROTO_IPV6, IPV6_RECVORIGDSTADDR) ?: write(sender, "x", 1));
    message.msg_controllen = sizeof control;
    SHOW(recvmsg(receiver, &message, 0) < 0 ? -1 : (long)message.msg_controllen);
}

int main(void) {
    for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
        int one = server(type, "127.0.0.1", 0, 0), port = port_of(one);
        int two = server(type, "127.0.0.2", port, 0), six = server(type, "::1", port, 0);
        SHOW(server(type, "127.0.0.2", port, 0));
        SHOW(server(type, "::ffff:127.0.0.2", port, 0));
        SHOW(server(type, "0.0.0.0", port, 0));
        SHOW(server(type, "::", port, 1));
        SHOW(server(type, "2001:db8::1", port, 0));
        exchange(type, NULL, "127.0.0.1", one);
        exchange(type, NULL, "127.0.0.2", two);
        exchange(type, NULL, "127.0.0.3", two);
        exchange(type, NULL, "0.0.0.0", one);
        exchange(type, NULL, "::ffff:127.0.0.2", two);
        exchange(type, NULL, "::1", six);
        exchange(type, NULL, "::", six);
        exchange(type, "127.0.0.2", "127.0.0.2", two);
        exchange(type, "127.0.0.2", "0.0.0.0", two);
        exchange(type, "127.9.8.7", "127.0.0.1", one);

        // Each wildcard has its own version of IP, and `::` has both by default.
        int any4 = server(type, "0.0.0.0", 0, 0);
        exchange(type, NULL, "::1", any4);
        SHOW(server(type, "::", port_of(any4), 0));
        exchange(type, NULL, "::1", server(type, "::", port_of(any4), 1));
        int only6 = server(type, "::", 0, 1), both = server(type, "::", 0, 0);
        exchange(type, NULL, "127.0.0.1", only6);
        exchange(type, NULL, "127.0.0.1", both);
        exchange(type, NULL, "::1", both);
        SHOW(server(type, "::1", port_of(both), 0));
        print_ends(both);
        // A reply by UDP would come from 127.0.0.1, which the connected sender ignores.
        if (type == SOCK_STREAM) exchange(type, "127.0.0.4", "127.0.0.5", any4);
    }
    print_ends(socket(AF_INET6, SOCK_STREAM, 0));

    int any = server(SOCK_DGRAM, "0.0.0.0", 0, 0);
    enable(any, IPPROTO_IP, IP_PKTINFO);
    SHOW(sendto(socket(AF_INET, SOCK_DGRAM, 0), "x", 1, 0, AT("127.0.0.6", port_of(any))));
    struct msghdr message = {.msg_control = buffer, .msg_controllen = 99};
    SHOW(recvmsg(any, &message, 0));
    puts(inet_ntoa(((struct in_pktinfo *)CMSG_DATA(CMSG_FIRSTHDR(&message)))->ipi_addr));

    describe_datagram("::1"), describe_datagram("::ffff:127.0.0.1");

    struct ifaddrs *it;
    for (getifaddrs(&it); it; it = it->ifa_next)
        if (it->ifa_addr && it->ifa_addr->sa_family == AF_INET6 && !strcmp(it->ifa_name, "lo"))
            print_address((Address *)it->ifa_addr), print_address((Address *)it->ifa_netmask);
}
