// Package courier writes and reads files with bundles that are carried by hand (离线摆渡), for example on a USB
// stick.
//
// A file begins with a line that names the format. Packets follow, each after its length. Each packet is
// signed by the site that made the file (Ed25519) and encrypted for the site that it is for (HPKE, RFC 9180:
// X25519, HKDF-SHA256, AES-256-GCM). Somebody who finds the stick learns only the two sites, the time and the
// amount. Packets are independent, so the complete packets of a truncated file can still be used. The last
// packet is marked as such. Importing a file twice does no harm, because bundles are numbered.
//
// Party writes and reads such files for a site or a field terminal. Stick decides what a site's file holds: see
// "Sticks" in fusion/relay/THIN.md.
//
// Gap runs a node's one-way directory. Its Outlet and Inlet exchange the same files through a one-way gateway
// (网闸) that watches a directory. Files appear only when complete. Received files are deleted or moved to a
// subfolder. Since no acknowledgement may come back, Turns repeats everything a few times, at intervals that
// double.
package courier
