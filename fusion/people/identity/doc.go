// Package identity checks who a user is and what the user may do: passwords (argon2id, RFC 9106), one-time
// codes (TOTP, RFC 6238), sessions, delays after wrong passwords, and the table of rights.
//
// Invariants:
//   - Passwords are stored only as PHC strings, session tokens only as their SHA-256.
//   - Password checks use a limited amount of memory. A flood of log-ins from unknown addresses can't block
//     addresses that have logged in before, such as the duty desk.
//   - Thousands of wrong passwords delay only the address that they come from.
//   - A one-time code works once.
//
// The caller passes in clocks and random numbers. The package uses no disk, network or record. Its main user is
// clients/api.
package identity
