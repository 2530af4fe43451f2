package gb28181

import (
	"fmt"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
)

const unknownBars = -1 // see transports.GatewayState.Bars

// State implements transports.Gateway.
func (s *Server) State() transports.GatewayState {
	st := transports.GatewayState{Name: s.cfg.Name, Kind: "gb28181", Device: string(s.cfg.ID), Port: "sip " + s.cfg.Listen,
		Bars: unknownBars, Channels: s.channels(), Bad: make(map[string]uint64)}
	online, cameras := 0, 0
	var lost ID // the device that went offline last
	var lostAt time.Time
	s.mu.Lock()
	st.Up, st.Since, st.Why = s.stack != nil, s.since, s.listenError
	for id, d := range s.devices {
		if d.online {
			online++
			cameras += len(d.cameras)
		} else if d.since.After(lostAt) {
			lost, lostAt = id, d.since
		}
	}
	known, refused, unitlessAlarm := len(s.devices), s.lastRefused, s.lastUnitless
	// Too many wrong guesses lock the password that devices share.
	lockedUntil := s.lockouts.commonLockedUntil(s.deps.Now())
	s.mu.Unlock()
	if st.Why != "" {
		st.Fault = transports.FaultNoAnswer
	}
	st.Facts = []transports.Fact{{Name: "devices", Value: fmt.Sprintf("%d/%d", online, max(known, len(s.cfg.Devices)))},
		{Name: "cameras", Value: strconv.Itoa(cameras)}}
	if lost != "" {
		st.Facts = append(st.Facts, transports.Fact{Name: "lost_last", Value: string(lost) + " " + lostAt.In(fusion.Beijing()).Format("01-02 15:04:05")})
	}
	if refused != "" {
		st.Facts = append(st.Facts, transports.Fact{Name: "refused_last", Value: refused})
	}
	if unitlessAlarm != "" {
		st.Facts = append(st.Facts, transports.Fact{Name: "alarm_of_nobody", Value: unitlessAlarm})
	}
	if !lockedUntil.IsZero() {
		st.Facts = append(st.Facts, transports.Fact{Name: "password_guessed", Value: lockedUntil.In(fusion.Beijing()).Format("15:04:05")})
	}
	for _, u := range s.platforms {
		u.mu.Lock()
		value := "up"
		if !u.up {
			value = "down: " + u.why
		}
		u.mu.Unlock()
		st.Facts = append(st.Facts, transports.Fact{Name: "platform", Value: u.cfg.Name + " " + value})
	}
	s.showTroubles(&st)
	s.bad.each(func(reason string, n uint64) { st.Bad[reason] = n })
	return st
}
