import 'uplot/dist/uPlot.min.css';
import './design/tokens.css';
import './design/base.css';
import './design/components.css';
import './design/layout.css';
import './auth/auth.css';
import './pages/access/access.css';
import './pages/alarms/alarms.css';
import './pages/cluster/cluster.css';
import './pages/events/events.css';
import './pages/jobs/jobs.css';
import './pages/keys/keys.css';
import './pages/load/load.css';
import './pages/locks/locks.css';
import './pages/services/services.css';
import { render } from 'preact';
import { App } from './app.tsx';

render(<App />, document.body);
