package main

func Example() {
	main()
	// Output:
	// a printer starts
	// printing page 1
	// a printer starts
}
