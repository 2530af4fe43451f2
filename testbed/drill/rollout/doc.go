// Package rollout is the drill "run rollout". A county's administrator sets up three servers, five townships, a shared
// group, a Beidou link and a radio gateway in Chromium. Each box has its own network namespace, and no key in its
// configuration file. People, accounts and SMS operators are added by the API.
//
// Only cmd/guantong-drill imports it.
package rollout
