// Package recipetest runs the driver of a database against real servers, with a test in the place of the cluster.
package recipetest
