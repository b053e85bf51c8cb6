// The loopback interface, through netlink and ioctl, and the options that servers set.
#include "show.h"
#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>

#define IP(address) ((struct sockaddr_in *)(address))->sin_addr.s_addr

static int option(int fd, int level, int name) {
    int value = 0;
    return getsockopt(fd, level, name, &value, &(socklen_t){4}) ?: value;
}

#define STATE(fd) (option(fd, IPPROTO_TCP, TCP_INFO) & 255)
#define SET(level, name, value) SHOW(setsockopt(fd, level, name, &(int){value}, 4) ?: option(fd, level, name))

int main(void) {
    struct ifaddrs *all;
    SHOW(getifaddrs(&all));
    for (; all; all = all->ifa_next)
        if (all->ifa_addr && all->ifa_addr->sa_family == AF_INET && IP(all->ifa_addr) == htonl(INADDR_LOOPBACK))
            printf("%s %x %x\n", all->ifa_name, all->ifa_flags, IP(all->ifa_netmask));
    puts(if_nameindex()->if_name), puts(if_indextoname(1, buffer));
    SHOW(if_nametoindex("lo"));

    int fd = socket(AF_INET, SOCK_STREAM, 0), client = socket(AF_INET, SOCK_STREAM, 0);
    struct ifreq request = {"absent"};
    struct ifconf list = {sizeof request + 1, {(char *)&request}};
    SHOW(ioctl(fd, SIOCGIFFLAGS, &request));
    SHOW(ioctl(fd, SIOCGIFCONF, &list) ?: list.ifc_len);
    SHOW(IP(&request.ifr_addr));
    SHOW(ioctl(fd, SIOCGIFFLAGS, &request) ?: request.ifr_flags);
    SHOW(ioctl(fd, SIOCGIFNETMASK, &request) ?: IP(&request.ifr_addr));
    SHOW(ioctl(fd, SIOCGIFHWADDR, &request) ?: request.ifr_hwaddr.sa_family);
    SHOW(ioctl(fd, SIOCGIFMTU, &request) ?: request.ifr_mtu);

    SET(IPPROTO_IP, IP_FREEBIND, 1), SET(IPPROTO_IP, IP_TTL, 9), SET(IPPROTO_IP, IP_TTL, 0);
    SET(IPPROTO_IP, IP_RECVTOS, 0), SET(IPPROTO_TCP, TCP_NOTSENT_LOWAT, 99), SET(IPPROTO_IPV6, IPV6_V6ONLY, 1);
    SHOW(option(fd, IPPROTO_TCP, TCP_MAXSEG));
    SHOW(STATE(fd));
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    SHOW(bind(fd, &address, sizeof address) ?: listen(fd, 1) ?: STATE(fd));
    getsockname(fd, &address, &(socklen_t){sizeof address});
    SHOW(connect(client, &address, sizeof address) ?: STATE(client));
    SHOW((close(accept(fd, NULL, NULL)), conditions(client, POLLIN), STATE(client)));
}
