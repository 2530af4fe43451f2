// Package participant is a client's part in the site's conversations. A browser or another client of the API has
// one Participant: it joins conversations, presses the key there, hears, and talks.
//
// The path of a talker's packet: webrtc.Session decrypts it, media.Packet chooses the conversations in which the
// client may talk now, and talk.Seat.Push takes it from there. It neither allocates nor waits. Speech for the
// client doesn't pass this package: talk connects the media session's own sink.
//
// The package knows neither HTTP nor users' rights. clients/api checks those and imports it.
package participant
