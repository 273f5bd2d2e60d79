// To work on the console without a cluster: npm run mock [-- PORT]
import { Cluster } from './cluster';
import { serve } from './server';

const DEFAULT_PORT = 8070;
const port = Number(process.argv[2] ?? DEFAULT_PORT);

serve(new Cluster(), port).then(() => console.log(`http://localhost:${port}, any user and password`));
