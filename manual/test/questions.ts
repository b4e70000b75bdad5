/** Questions of a newcomer, each with the page that answers it. */
export const QUESTIONS: Record<string, string> = {
  'how do I retry a failed job': '/guide/retries-and-dead-letters',
  'how do I send my first message': '/guide/first-message',
  'what is an account': '/guide/concepts',
  'how much does it cost': '/guide/plans-and-bills',
  'how do I install on kubernetes': '/operations/kubernetes',
  'how do I back up my data': '/operations/backup',
  'how do I migrate from nats-server': '/guide/moving-in',
  'can I process messages in order': '/guide/consumers',
  'how do I invite a teammate': '/guide/people-and-roles',
  'what happens when a node goes down': '/guide/streams-and-replicas',
  'send messages to an HTTP endpoint': '/guide/connectors',
  'what is the maximum message size': '/reference/limits',
  'get notified when a consumer falls behind': '/guide/advisor-and-alerts',
  'log in with Okta': '/guide/sign-in',
};
