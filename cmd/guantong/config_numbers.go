package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"reflect"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/state"
)

// eachNumber visits all numbers of units, groups and positions in a configuration, with their keys.
func (c *config) eachNumber(visit func(key string, n reflect.Value)) {
	yamlfile.Walk(reflect.ValueOf(c).Elem(), func(key string, _ reflect.StructTag, v reflect.Value) {
		if v.Type() == reflect.TypeFor[fusion.Number]() && !v.IsZero() {
			visit(key, v)
		}
	})
}

// completeNumbers prefixes short numbers with the site's number, so that operators can write them as dialled.
func (c *config) completeNumbers() {
	c.eachNumber(func(_ string, n reflect.Value) {
		if short := n.Uint(); short < fusion.LocalNumbers && n.CanSet() {
			n.SetUint(uint64(fusion.NewNumber(c.Site.Number, uint16(short))))
		}
	})
}

// checkNumbers reports numbers that no site can have.
func (c config) checkNumbers() (errs []error) {
	c.eachNumber(func(key string, v reflect.Value) {
		if n := fusion.Number(v.Uint()); !n.Valid() {
			errs = append(errs, fmt.Errorf("%s: %d: %w", key, n, fusion.ErrBadNumber))
		}
	})
	return errs
}

// numbersPerRequest is how many numbers one request to the server may contain.
const numbersPerRequest = 1000

// missingNumbers asks the running server which numbers in the configuration don't exist at the site. checked is
// false if there were numbers to check and no server could do it.
func (c config) missingNumbers(ctx context.Context) (checked bool, err error) {
	keys := make(map[string][]string)
	c.eachNumber(func(key string, v reflect.Value) {
		if n := fusion.Number(v.Uint()); n.Site() == c.Site.Number {
			keys[n.String()] = append(keys[n.String()], key)
		}
	})
	var errs []error
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(keys)), numbersPerRequest) {
		var answer controlReply
		err := c.ask(ctx, controlTimeout, "unknown "+strings.Join(batch, " "), &answer)
		// Either no server is running, or it is an older one that doesn't know this command.
		if _, unreachable := errors.AsType[*net.OpError](err); unreachable || answer.Error != "" {
			return false, nil
		}
		if err != nil {
			return false, err
		}
		for n := range strings.FieldsSeq(answer.Text) {
			errs = append(errs, fmt.Errorf("%s: the site has no unit, group or position %s", strings.Join(keys[n], ", "), n))
		}
	}
	return true, errors.Join(errs...)
}

// unknownNumbers serves "guantong config check". It returns the given numbers that aren't in the record.
func (c *control) unknownNumbers(_ context.Context, words []string) (string, error) {
	var out []string
	err := c.server.node.View(func(v *state.View) error {
		for _, w := range words[1:] {
			n, err := fusion.ParseNumber(w, c.server.cfg.Site.Number)
			if err != nil {
				return err
			}
			_, unitErr := v.Unit(n)
			_, groupErr := v.Group(n)
			_, positionErr := v.Position(n)
			if unitErr != nil && groupErr != nil && positionErr != nil {
				out = append(out, w)
			}
		}
		return nil
	})
	return strings.Join(out, " "), err
}
