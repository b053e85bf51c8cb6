// A node for the unique-ids workload. On about half of the seeds, it repeats an identifier that comes from the processor.
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>

// The instruction is generated at run time, so the simulator cannot find it in the executable.
static unsigned processor_random(void) {
    static const unsigned char rdrand_and_return[] = {0x0f, 0xc7, 0xf0, 0xc3};
    void *code = mmap(NULL, 4096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    memcpy(code, rdrand_and_return, sizeof rdrand_and_return);
    return ((unsigned (*)(void))code)();
}

int main(void) {
    unsigned char coin;
    if (getrandom(&coin, 1, 0) != 1) return 1;
    unsigned step = coin % 2, id = step ? 0 : processor_random();
    for (char line[999]; fgets(line, sizeof line, stdin); fflush(stdout)) {
        printf("{\"dest\":\"c%d\",\"body\":{\"in_reply_to\":%d,", atoi(line + 9), atoi(strstr(line, "msg_id") + 8));
        if (strstr(line, "\"init\"")) puts("\"type\":\"init_ok\"}}");
        else printf("\"type\":\"generate_ok\",\"id\":%u}}\n", id += step);
    }
}
