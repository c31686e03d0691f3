package remoting

import (
	"crypto/sha256"
	"fmt"
)

// SealOf returns what a member says in its hellos of the secret that shows its end. Nobody can tell the secret from it.
func SealOf(secret string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(secret)))
}

// proven says whether the end of the latest known process of the peer is shown.
func (l *linkState) proven(ev Ended) bool {
	return l.Seal != "" && ev.Incarnation == l.Incarnation && SealOf(ev.Secret) == l.Seal
}

// ended believes a guard that has the secret. Nothing else changes anything, whatever the peer's port says.
func (l linkState) ended(ev Ended) (linkState, []effect) {
	if !l.proven(ev) {
		return l, nil
	}
	l.Seal = "" // it is told once
	if l.linked() {
		return l.lose(loseEnded)
	}
	l.Doubted = false
	return l, []effect{TellDown{l.Incarnation, loseEnded}}
}
