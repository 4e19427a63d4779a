// Switching between stacks. swapcontext would make a system call each time, and musl lacks it.

#include <string.h>

// switch_stack saves the registers that a C function must keep, and stores the stack pointer in *from. It
// continues on the stack to, where an earlier call has left off.
void switch_stack(void **from, void *to) __asm__("faultline_sqlite_switch_stack") __attribute__((visibility("hidden")));

#define DEFINE_SWITCH_STACK(body) \
	__asm__(".pushsection .text\n" \
		".balign 16\n" \
		".globl faultline_sqlite_switch_stack\n" \
		".type faultline_sqlite_switch_stack, %function\n" \
		"faultline_sqlite_switch_stack:\n" body \
		".popsection\n")

#if defined(__x86_64__)

enum { FIRST_FRAME_WORDS = 8, RETURN_ADDRESS_WORD = 6 }; // the last word aligns the stack as a call would

DEFINE_SWITCH_STACK(
	"push %rbp; push %rbx; push %r12; push %r13; push %r14; push %r15\n"
	"mov %rsp, (%rdi)\n"
	"mov %rsi, %rsp\n"
	"pop %r15; pop %r14; pop %r13; pop %r12; pop %rbx; pop %rbp\n"
	"ret\n");

#elif defined(__aarch64__)

enum { FIRST_FRAME_WORDS = 20, RETURN_ADDRESS_WORD = 11 };

#define EACH_PAIR(op) \
	op " x19, x20, [sp, 0]\n" op " x21, x22, [sp, 16]\n" op " x23, x24, [sp, 32]\n" \
	op " x25, x26, [sp, 48]\n" op " x27, x28, [sp, 64]\n" op " x29, x30, [sp, 80]\n" \
	op " d8, d9, [sp, 96]\n" op " d10, d11, [sp, 112]\n" op " d12, d13, [sp, 128]\n" op " d14, d15, [sp, 144]\n"

DEFINE_SWITCH_STACK(
	"sub sp, sp, 160\n"
	EACH_PAIR("stp")
	"mov x2, sp\n"
	"str x2, [x0]\n"
	"mov sp, x1\n"
	EACH_PAIR("ldp")
	"add sp, sp, 160\n"
	"ret\n");

#endif

// new_stack returns a stack pointer with which switch_stack calls a function. That function must not return.
static void *new_stack(void *top, void (*function)(void)) {
	void **frame = (void **)top - FIRST_FRAME_WORDS;
	memset(frame, 0, FIRST_FRAME_WORDS * sizeof *frame);
	frame[RETURN_ADDRESS_WORD] = function;
	return frame;
}
