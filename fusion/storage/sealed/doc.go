// Package sealed encrypts and authenticates stored data. Vault protects a data directory, File a file in it
// that grows and can be read at any position, and Writer and NewReader streams that are written once:
// snapshots, backups and courier files.
//
// Each data directory has its own random key. The directory's file "seal" contains it, encrypted with the
// operator's key. Keys for each purpose and each file are derived from it (HKDF-SHA256, RFC 5869). So the
// operator's key can be changed without touching the data.
//
// A sealed stream begins with a line that names its algorithm, and a salt of 32 octets. Chunks of 64 KiB
// follow, each with AES-256-GCM. The nonce contains the chunk's number and whether it is the last one (the
// STREAM construction by Hoang, Reyhanitabar, Rogaway and Vizár, 2015). A File uses AES-256-CTR and then an
// HMAC-SHA256 tag for each chunk: see File.
//
// Reading returns only authentic data. Altered, moved or repeated chunks, chunks of another stream, and
// truncated streams are errors. A wrong or missing key changes nothing on the disk. Any package may import
// this one. See DESIGN.md.
package sealed
