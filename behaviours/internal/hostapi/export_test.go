package hostapi

var PrecedeMiddleware = precedeMiddleware
