#include "textflag.h"

// func prefetch(address, size uintptr)
TEXT ·prefetch(SB), NOSPLIT, $0-16
	MOVQ address+0(FP), AX
	MOVQ size+8(FP), BX
	ADDQ AX, BX
	ANDQ $-64, AX // the start of the cache line

line:
	PREFETCHT1 (AX)
	ADDQ $64, AX
	CMPQ AX, BX
	JCS  line
	RET
