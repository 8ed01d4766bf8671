const { relative } = require('node:path')
const { suite } = require('./suites.js')

/** Leaves Jest the test files of the suite. */
module.exports = (paths) => ({ filtered: paths.filter((path) => suite.includes(relative('.', path))) })
