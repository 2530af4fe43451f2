// Package handset serves people whose only device is a satellite telephone or a Beidou handset. Their texts
// become messages of their unit, marked as a claim (未鉴权), and messages to their unit are sent to them.
// Replies to an SMS gateway come in the same way. A stranger's text is kept too: it may be a call for help.
//
// A Desk belongs to the gateway at which their texts arrive. A text that is read from a card again doesn't
// arrive twice, and a message is sent once, also after a restart.
//
// A Texter sends warnings through the same gateways.
package handset
