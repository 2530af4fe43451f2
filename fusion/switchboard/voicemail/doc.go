// Package voicemail turns what a telephone's user has said into a message, for a site that no live way reached.
package voicemail
