package entitydata

// A Filter says what a server may leave out of a page. A reader must not rely on that.
type Filter struct {
	// KeysOnly leaves out the values.
	KeysOnly bool
	// StoredBefore, unless it is zero, selects the replies that were stored from StoredFrom and before that time, in microseconds. Their
	// values then have only that time.
	StoredFrom, StoredBefore int64
	// SampleBytes, with StoredBefore, selects only about one reply for so many bytes of replies. Its value then has its size too.
	SampleBytes int64
	// Copies, if it is more than one, selects the entries of the index whose receivers belong to one of Numbers, which are sorted.
	Copies  int32
	Numbers []int32
	// OnePerWake selects only the first entry of the index for each time and receiver.
	OnePerWake bool
}
