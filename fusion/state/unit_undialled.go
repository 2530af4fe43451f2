package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// skippedIDs is how many IDs a restored site leaves out, since it may have given them away after its backup.
const skippedIDs = MaxMembers

// checkDialled refuses a person without a number, for a device that needs one.
func checkDialled(n fusion.Number) error {
	if n.Undialled() {
		return conflict("number_missing", "this person has no dialled number: give them one first")
	}
	return nil
}

// highestUndialled returns the last ID that this site has given, or the value before its first.
func highestUndialled(r kv.Source) fusion.Number {
	self, _ := kv.Get[Site](r, tSite.Key())
	highest, end := fusion.NewUndialled(self.Number, 0), fusion.NewUndialled(self.Number+1, 0)
	for _, t := range []kv.Table{tUnit, tRetired} {
		kv.Scan(r, t.Key(), t.Of(end), descending, func(k kv.Key, _ []byte) bool {
			highest = max(highest, k.LastNumber())
			return false
		})
	}
	skippedTo, _ := kv.Get[fusion.Number](r, skippedIDsKey())
	return min(max(highest, skippedTo), end-1)
}

func skippedIDsKey() kv.Key { return tEdit.Named("S") }

// nextUndialled returns the first ID behind another that nobody has ever had, or 0 if none is left.
func nextUndialled(r kv.Source, after fusion.Number) fusion.Number {
	if after == 0 {
		after = highestUndialled(r)
	}
	first := after - after%fusion.UndialledIDs
	for i := range fusion.Number(fusion.UndialledIDs) {
		n := first + (after+1+i)%fusion.UndialledIDs // it wraps around, since somebody may have typed in the highest
		if n != first && !kv.Has(r, tUnit.Of(n)) && !kv.Has(r, tRetired.Of(n)) {
			return n
		}
	}
	return 0
}

// NextUndialled returns an ID for a new person, or 0 if there is none. after is 0, or the one returned before.
func (v *View) NextUndialled(after fusion.Number) (fusion.Number, error) {
	return kv.Ask(v.r, func(r kv.Source) fusion.Number { return nextUndialled(r, after) })
}
