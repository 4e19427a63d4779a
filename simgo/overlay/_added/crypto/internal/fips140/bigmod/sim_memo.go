package bigmod

import "unsafe"

//go:linkname runtime_simMemoizes runtime.simMemoizes
func runtime_simMemoizes() bool

//go:linkname runtime_simMemoize runtime.simMemoize
func runtime_simMemoize(key any, compute func() any) any

// simPower has the arguments of Exp.
type simPower struct{ base, exponent, modulus string }

// simRemainder has the arguments of Mod.
type simRemainder struct{ dividend, modulus string }

// Exp calculates out = x^e mod m.
func (out *Nat) Exp(x *Nat, e []byte, m *Modulus) *Nat {
	if !runtime_simMemoizes() {
		return out.simExp(x, e, m)
	}
	key := simPower{x.simKey(), string(e), m.nat.simKey()}
	return out.set(runtime_simMemoize(key, func() any { return NewNat().simExp(x, e, m) }).(*Nat))
}

// Mod calculates out = x mod m.
func (out *Nat) Mod(x *Nat, m *Modulus) *Nat {
	if !runtime_simMemoizes() {
		return out.simMod(x, m)
	}
	key := simRemainder{x.simKey(), m.nat.simKey()}
	return out.set(runtime_simMemoize(key, func() any { return NewNat().simMod(x, m) }).(*Nat))
}

// simKey returns a copy of the limbs as a string.
func (x *Nat) simKey() string {
	return string(unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(x.limbs))), len(x.limbs)*_S))
}
