#include "textflag.h"

TEXT ·counter(SB),NOSPLIT,$0-8
	MRS	CNTVCT_EL0, R3
	MOVD	R3, ret+0(FP)
	RET

TEXT ·frequency(SB),NOSPLIT,$0-8
	MRS	CNTFRQ_EL0, R3
	MOVD	R3, ret+0(FP)
	RET

TEXT ·model(SB),NOSPLIT,$0-8
	MRS	MIDR_EL1, R3
	MOVD	R3, ret+0(FP)
	RET

TEXT ·features(SB),NOSPLIT,$0-8
	MRS	ID_AA64ISAR0_EL1, R3
	MOVD	R3, ret+0(FP)
	RET

// PACIA1716 signs R17. It does nothing on a processor without pointer authentication.
TEXT ·signed(SB),NOSPLIT,$0-16
	MOVD	address+0(FP), R17
	MOVD	ZR, R16
	WORD	$0xd503211f
	MOVD	R17, ret+8(FP)
	RET
