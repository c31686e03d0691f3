package model

// RevisionLabel is the label whose value differs between the old and the new processes of a rollout.
const RevisionLabel = "gendac/revision"
