// Package radiokit is the made-up maker's kit of a trunked radio system, which the example adapter system.py drives. It
// is a TCP port on loopback with one log-in and lines of words. A route is G and a talkgroup, or I and a radio. Texts and
// samples are hexadecimal.
//
//	to the kit:   LOGIN; LIST; PTT, PCM and REL route; SDS tag radio text; PING, POLL, STUN and WAKE tag radio;
//	              CALL, CONN and DISC radio
//	from the kit: ON and OFF radio; PTT route radio; PCM and REL route; SDS, STS, GPS and RED radio; CALL, CONN and
//	              DISC radio; ACK, NAK and DLV tag
//
// Tests and the drill "adapters" use it.
package radiokit
