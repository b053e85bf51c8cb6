// What the applications share: TCP with timeouts, an HTTP/1.0 server and client, and a client for Redis.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <unistd.h>

#define PRINTF(format_at) __attribute__((format(printf, format_at, format_at + 1)))
#define NO_TIMEOUT 0

static inline bool is_fixed(void) {
    const char *value = getenv("FIXED");
    return value && *value;
}

PRINTF(1) static inline void say(const char *format, ...) {
    char line[512];
    va_list values;
    va_start(values, format);
    vsnprintf(line, sizeof line, format, values);
    va_end(values);
    dprintf(STDERR_FILENO, "%s\n", line);
}

// Returns what follows the prefix, or NULL if the text does not start with it.
static inline const char *after(const char *text, const char *prefix) {
    return strncmp(text, prefix, strlen(prefix)) ? NULL : text + strlen(prefix);
}

static inline bool write_all(int file, const char *data, size_t size) {
    while (size) {
        ssize_t written = write(file, data, size);
        if (written < 0) return false;
        data += written;
        size -= written;
    }
    return true;
}

static inline bool sync_folder(const char *path) {
    int folder = open(path, O_RDONLY);
    if (folder < 0) return false;
    bool is_synced = !fsync(folder);
    close(folder);
    return is_synced;
}

static inline void spawn(void *(*work)(void *), void *argument) {
    pthread_t thread;
    if (pthread_create(&thread, NULL, work, argument)) abort();
    pthread_detach(thread);
}

// ---- TCP. A connection is read through stdio, and written through its descriptor.

static inline void set_timeout(int socket, int milliseconds) {
    struct timeval limit = {milliseconds / 1000, milliseconds % 1000 * 1000};
    setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
    setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
}

// The timeout applies to connecting, and to each later read and write.
static inline FILE *dial(const char *host, const char *port, int milliseconds) {
    struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM}, *found;
    if (getaddrinfo(host, port, &hints, &found)) {
        errno = EHOSTUNREACH;
        return NULL;
    }
    int peer = socket(AF_INET, SOCK_STREAM, 0);
    set_timeout(peer, milliseconds);
    int error = connect(peer, found->ai_addr, found->ai_addrlen) ? errno : 0;
    freeaddrinfo(found);
    if (!error) return fdopen(peer, "r");
    close(peer);
    errno = error == EINPROGRESS ? ETIMEDOUT : error;
    return NULL;
}

static inline void hang_up(FILE *peer) {
    if (peer) fclose(peer);
}

// Reads a line without its ending. Sets errno if there is none.
static inline bool read_line(FILE *peer, char *line, int size) {
    clearerr(peer);
    if (!fgets(line, size, peer) || !strchr(line, '\n')) {
        errno = !ferror(peer) ? ECONNRESET : errno == EAGAIN ? ETIMEDOUT : errno;
        return false;
    }
    line[strcspn(line, "\r\n")] = 0;
    return true;
}

// ---- HTTP. A request has no body, so its path carries the data.

static inline void respond_with(int client, int status, const char *body, size_t size) {
    char *message = malloc(size + 128);
    int head = sprintf(message, "HTTP/1.0 %d -\r\nContent-Length: %zu\r\n\r\n", status, size);
    memcpy(message + head, body, size);
    write_all(client, message, head + size);
    free(message);
}

static inline void respond(int client, int status, const char *body) {
    respond_with(client, status, body, strlen(body));
}

// Logs why a request has failed, and tells the client only that it has.
static inline void respond_error(int client, const char *request, const char *reason) {
    say("%s: %s", request, reason);
    respond(client, 500, "internal error");
}

// Answers a request such as `GET /jobs/7`.
typedef void Handler(int client, const char *request);

struct Accepted {
    int socket;
    Handler *handler;
};

static inline void *answer(void *argument) {
    struct Accepted *accepted = argument;
    set_timeout(accepted->socket, 10000);
    FILE *client = fdopen(accepted->socket, "r");
    char request[200], header[200];
    bool is_whole = read_line(client, request, sizeof request);
    while (is_whole && (is_whole = read_line(client, header, sizeof header)) && *header) {}
    char *version = is_whole ? strrchr(request, ' ') : NULL;
    if (version) {
        *version = 0;
        accepted->handler(accepted->socket, request);
    }
    fclose(client);
    free(accepted);
    return NULL;
}

// Serves port 80, with a thread for each request.
static inline _Noreturn void serve(Handler *handler) {
    signal(SIGPIPE, SIG_IGN);
    int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, 128)) {
        say("cannot listen: %s", strerror(errno));
        exit(1);
    }
    say("listening");
    for (;;) {
        int client = accept(listener, NULL, NULL);
        if (client < 0) continue;
        struct Accepted *accepted = malloc(sizeof *accepted);
        *accepted = (struct Accepted){client, handler};
        spawn(answer, accepted);
    }
}

struct Response {
    int status;
    // The size that the headers announce, and the size of what arrived.
    size_t announced, size;
    // The caller frees this.
    char *body;
};

// Returns false and sets errno unless the headers arrive. The body is whatever follows until the connection ends.
static inline bool http(const char *method, const char *host, const char *path, int milliseconds, struct Response *response) {
    *response = (struct Response){0};
    FILE *server = dial(host, "80", milliseconds);
    if (!server) return false;
    char line[300];
    dprintf(fileno(server), "%s /%s HTTP/1.0\r\nHost: %s\r\n\r\n", method, path, host);
    bool is_whole = read_line(server, line, sizeof line) && sscanf(line, "%*s %d", &response->status) == 1;
    while (is_whole && (is_whole = read_line(server, line, sizeof line)) && *line) {
        sscanf(line, "Content-Length: %zu", &response->announced);
    }
    if (is_whole) {
        response->body = calloc(response->announced + 1, 1);
        response->size = fread(response->body, 1, response->announced, server);
    }
    int error = errno;
    fclose(server);
    errno = error;
    return is_whole;
}

// ---- Redis

struct Reply {
    enum { VALUE, NIL, REFUSED, TIMED_OUT, DISCONNECTED } kind;
    // The value or the error. Of an array, only the last element is kept.
    char text[8192];
};

static inline bool has_failed(const struct Reply *reply) { return reply->kind >= REFUSED; }

static inline bool lose_reply(struct Reply *reply) {
    reply->kind = errno == ETIMEDOUT ? TIMED_OUT : DISCONNECTED;
    snprintf(reply->text, sizeof reply->text, "redis: %s", strerror(errno));
    return false;
}

// Returns whether the reply is a value or nil. No value may contain a line break.
static inline bool read_reply(FILE *server, struct Reply *reply) {
    char line[300];
    if (!read_line(server, line, sizeof line)) return lose_reply(reply);
    reply->kind = *line == '-' ? REFUSED : VALUE;
    strcpy(reply->text, line + 1);
    if (*line != '$' && *line != '*') return reply->kind == VALUE;
    int count = atoi(line + 1);
    if (count < 0) {
        reply->kind = NIL;
        return true;
    }
    if (*line == '$') return read_line(server, reply->text, sizeof reply->text) || lose_reply(reply);
    while (count--) {
        if (!read_reply(server, reply)) return false;
    }
    return true;
}

// Sends an inline command, and reads one reply. `server` may be the NULL of a `dial` that has just failed.
PRINTF(3) static inline bool redis(FILE *server, struct Reply *reply, const char *format, ...) {
    if (!server) return lose_reply(reply);
    char command[1024];
    va_list values;
    va_start(values, format);
    vsnprintf(command, sizeof command - 2, format, values);
    va_end(values);
    strcat(command, "\r\n");
    return write_all(fileno(server), command, strlen(command)) ? read_reply(server, reply) : lose_reply(reply);
}
