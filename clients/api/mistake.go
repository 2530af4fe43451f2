package api

import (
	"net/http"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// mistakeTime is how long people can end an alert that they raised by mistake. The page offers it for some seconds; a
// thin link takes longer.
const mistakeTime = time.Minute

// clearAlert ends an alert. That is the dispatchers' job, but people may undo their own as long as nobody has taken
// it.
func (s *Server) clearAlert(w http.ResponseWriter, r *http.Request) error {
	if c := callerOf(r); !c.may(identity.TalkAnywhere) {
		id, err := pathID(r, "id")
		if err != nil {
			return err
		}
		a, err := view(s, func(v *state.View) (state.Alert, error) { return v.Alert(id) })
		if err != nil || a.Unit == 0 || a.Unit != c.unit.Number {
			return c.need(identity.TalkAnywhere)
		}
		late := s.d.Now().UnixMilli()-int64(max(a.Raised, a.Came)) > mistakeTime.Milliseconds()
		late = late || a.Presses > 1                                                     // undoing one press must not end the others
		if a.State == state.AlertAcknowledged || late && a.State != state.AlertCleared { // a repeated request changes nothing
			return fusion.E(fusion.NotAllowed, "alert_taken", "tell the dispatcher that it was a mistake")
		}
	}
	return s.changeAlert(command.AlertClear)(w, r)
}
