import { IDLE_MINUTES, type Tail, TAIL_ROWS } from '../api/use-tail';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { StateMark } from '../ui/StateMark';
import './messages.css';

const WORDS = {
  connecting: 'Connecting',
  live: 'Live',
  paused: 'Paused',
  idle: `Paused after ${IDLE_MINUTES} minutes without you`,
  ended: 'Ended',
};

/** The state and the counts of a tail. `removed` names what had left the stream before the tail came to it. */
export function TailStatus({ tail, removed }: { tail: Tail<unknown>; removed?: string }) {
  const { status } = tail;
  const running = status.state === 'live' || status.state === 'connecting';
  return (
    <>
      <div className="line wrap small ink2 message-status" role="group" aria-label="Live tail">
        <StateMark state={running ? 'work' : status.state === 'ended' ? 'fault' : 'held'}>
          {WORDS[status.state]}
        </StateMark>
        <span>
          {count(tail.shown)} shown, {count(tail.dropped)} dropped
          {removed && tail.removed ? `, ${count(tail.removed)} ${removed}` : ''}
        </span>
        <Button size="compact" onClick={running ? tail.pause : tail.resume}>
          {running ? 'Pause' : 'Resume'}
        </Button>
        <span className="to-end tiny ink3">Shows up to 50 a second and keeps the last {TAIL_ROWS}</span>
      </div>
      {status.state === 'ended' ? (
        <p className="error-line" role="alert" style={{ marginBottom: 8 }}>
          {status.error.message}
        </p>
      ) : null}
    </>
  );
}
