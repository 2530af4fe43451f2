// Package trunked emulates the peers of the trunked radio gateway: a DMR repeater with its radios, a master,
// an MMDVM modem on a pseudoterminal, and the port of an AMBE-3000 vocoder.
//
// They are written from the descriptions of the protocols, not from the gateway's code, and are strict:
// anything that would confuse a real device becomes a line in Faults. They share only the encoding of bursts
// with the gateway (transports/trunk370/dmr), which was checked against recordings of real radios.
//
// The vocoder is simulated: its frames only refer to samples that it keeps (Codebook). So a drill can follow
// speech through everything that passes vocoder frames on unchanged, and nobody else can decode it.
//
// Only tests and the drills may import it.
package trunked
