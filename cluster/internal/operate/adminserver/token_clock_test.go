package adminserver

import (
	"context"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/gendac/gendac/cluster/internal/operate/adminv1"
	"github.com/gendac/gendac/cluster/model"
)

// A timedToken keeps one token, and has a time of its own.
type timedToken struct {
	Tokens
	token model.Token
	now   time.Time
}

func (k *timedToken) Now() time.Time                   { return k.now }
func (k *timedToken) Find(string) (model.Token, error) { return k.token, nil }
func (k *timedToken) Add(_ context.Context, t model.Token) error {
	k.token = t
	return nil
}

type timedBackend struct {
	Backend
	kept *timedToken
}

func (b timedBackend) Tokens() Tokens { return b.kept }

func TestATokenEndsByTheClustersTime(t *testing.T) {
	for _, ahead := range []time.Duration{time.Hour, -time.Hour} {
		b := timedBackend{kept: &timedToken{now: time.Now().Add(ahead)}}
		made, err := (&tokensAPI{b}).Create(t.Context(), &adminv1.CreateTokenRequest{Name: "ci", Access: "viewer", Valid: durationpb.New(time.Minute)})
		if err != nil {
			t.Fatal(err)
		}
		for _, isValid := range []bool{true, false} {
			if err := byToken(b, made.GetSecret()).err; (err == nil) != isValid {
				t.Errorf("%v ahead: %v; want it valid: %t", ahead, err, isValid)
			}
			b.kept.now = b.kept.now.Add(time.Minute)
		}
	}
}
