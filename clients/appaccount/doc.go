// Package appaccount says what a TAK or Mumble app may see and do. It implements tak.Account and mumble.Account, so
// that those gateways need to know only their protocols.
//
// A person's app has the limits of an enrolled phone, and none of its user's rights. A partner's app is a guest: it
// gets only what is disclosed to that partner. Both lose access as soon as the record says so.
//
// clients/api makes the Accounts, so that apps share its quotas and its audit.
package appaccount
