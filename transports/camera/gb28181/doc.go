// Package gb28181 is the gateway to cameras that speak GB/T 28181 (2016 and 2022), the standard by which
// China's video systems are connected. It uses SIP for signalling, XML documents (MANSCDP) for reports and
// commands, and program streams over RTP for pictures.
//
// We are the upper platform: devices and lower platforms register with us by digest, and each camera of their
// catalogues becomes a source of the video switch. A camera is called (INVITE) while somebody watches it.
// Body cameras belong to units: their position is the unit's position, their alarm the unit's alert, and by
// talk-back they are legs of talk groups. Towards a higher platform (级联) we are a device that offers the
// configured sources.
//
// Invariants:
//   - Only devices that have registered with a password are heard, and only from the address that they
//     registered from.
//   - A device can only report about itself. Its reports never change another device.
//   - Memory is bounded for each device. A catalogue of a million cameras is cut off, and a counter shows it.
//   - A device that doesn't answer delays no other one: each has its own queue of tasks.
//   - Nothing waits for a device while it holds a lock, and the switch is never called with a lock held.
//
// The package ps reads and writes program streams. Only cmd imports gb28181. DESIGN.md lists the quirks of
// devices that it tolerates.
package gb28181
