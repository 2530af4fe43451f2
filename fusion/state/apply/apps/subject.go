package apps

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// MumbleSubject declares the devices that log in with a Mumble app.
func MumbleSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.MumbleAdd:   apply.OnCommand[state.MumbleDevice]{Run: addMumbleDevice, Audit: "mumble.add"},
			command.MumbleEnter: apply.OnCommand[state.MumbleChannel]{Run: noteMumbleChannel},
			command.MumbleRevoke: apply.OnCommand[state.IDKey]{
				Run: revokeMumbleDevice, Audit: "mumble.revoke", Reserve: apply.UseReserveShare,
			},
		},
		Events: apply.Events{"mumble_device": apply.EventOf[state.MumbleDevice]},
		Hooks: func(on *apply.Hooks) {
			on.LoginsEnded.Do(dropMumbleDevices)
			on.PhoneReplaced.Do(moveMumbleDevices)
		},
	}
}

// StreamKeySubject declares the keys with which drones and encoders send pictures.
func StreamKeySubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.StreamKeyAdd: apply.OnCommand[state.StreamKey]{Run: addStreamKey, Audit: "stream_key.add"},
			command.StreamKeyRevoke: apply.OnCommand[state.IDKey]{
				Run: revokeStreamKey, Audit: "stream_key.revoke", Reserve: apply.UseWholeReserve,
			},
		},
	}
}
