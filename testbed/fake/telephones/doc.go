// Package telephones simulates telephones of many makes. Each makes the same few calls to a server, with the
// habits of its make.
//
// A make is a Profile, which is only data. The table of All follows SIP traces that people have published
// with their questions. Other firmware of the same make may behave differently.
//
// A Phone has one account and any number of calls, each with its own RTP socket. It answers every call. It
// shares no SIP code with the server. It records requests that the server refuses (Phone.Refused). A Handset
// is an ordinary telephone with one call at a time, for drills that need many, or that count packets.
//
// Only tests and the drills may import it.
package telephones
