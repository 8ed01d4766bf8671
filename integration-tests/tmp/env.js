import fs from 'node:fs'
import B from '../../scripts/test-environment.js'
const c=()=>{const f=fs.readFileSync('/proc/self/stat','utf8').split(') ')[1].split(' ').map(Number);return [(f[11]+f[12])/100,(f[13]+f[14])/100,Date.now()/1000]}
export default class extends B{constructor(a,b){super(a,b);this.p=b.testPath;this.a=c()}
handleTestEvent(e){if(e.name=='run_start')this.l=c()[0]-this.a[0]}
async teardown(){const b=c();fs.appendFileSync(process.env.PROF,[...b.map((x,i)=>x-this.a[i]),this.l??0].map(x=>x.toFixed(1)).join(' ')+` ${process.pid} `+this.p.replace(/.*wt.tests.|integration-tests.test./g,'')+'\n');await super.teardown()}}
