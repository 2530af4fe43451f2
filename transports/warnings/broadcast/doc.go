// Package broadcast exchanges packets with China's emergency broadcast platforms (应急广播).
//
// A packet is a tar file, EBDT_<ID>.tar. It contains the data file EBDB_<ID>.xml with one message (EBM) that
// plays or cancels a broadcast, the signature of that file in EBDS_EBDB_<ID>.xml, and any sound files. The
// signature covers a sound file through the digest that the data file gives for it.
//
// The layout follows open programs that talk to such platforms; it has not been tried with a real one. We
// sign with SM2 over SM3 and the default user ID, and write the value in ASN.1 DER. The crypto boxes of some
// platforms may use another layout.
//
// A Platform is the gateway to one platform: it posts packets, reads the answers, sends heartbeats, and takes
// the signed results of what was played. The command "guantong warning" uses the packets alone.
package broadcast
