// Package files stores attachments and recordings. Each content has a file that is named by its SHA-256.
// Uploads and contents from other nodes may be interrupted and go on where they stopped.
//
// Invariants:
//
//   - What Append has confirmed is on the disk: first the data and then the offset were synced.
//   - A stored content is complete. Its synced file is renamed, and the directory is synced before anybody
//     learns of it.
//   - Damage to an incomplete content by a power failure does no harm, because the hash is checked before
//     the content counts.
//   - A content has the hash and length that its uploader announced, or it is refused and deleted.
//   - A content is verified before it is opened. The store lacks a damaged one.
//   - Nothing is written that would use the disk's reserve (Config.Room).
//
// The package owns its directory. cmd, clients and cluster/filesync import it. Package basemap receives and
// verifies its own files with it.
package files
