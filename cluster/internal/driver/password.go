package driver

// Password is the variable into which the member reads a database's password_file.
const Password = "DATABASE_PASSWORD"
