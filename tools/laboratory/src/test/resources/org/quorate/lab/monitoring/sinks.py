"""A mail server and a webhook receiver that append what they get to received.jsonl. Argument: the address to listen on."""

import email
import email.policy
import http.server
import json
import sys

from aiosmtpd.controller import Controller


def record(**entry):
    with open("received.jsonl", "a", encoding="utf-8") as received:
        received.write(json.dumps(entry) + "\n")


class Mailbox:
    async def handle_DATA(self, _server, _session, envelope):
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        text = mail.get_body(("plain", "html")).get_content()
        record(at=envelope.rcpt_tos[0], title=str(mail["Subject"]), message=text)
        return "250 OK"


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        record(at=self.path, **json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
        self.send_response(204)
        self.end_headers()


Controller(Mailbox(), hostname=sys.argv[1], port=25, server_hostname="sink", ready_timeout=60).start()
http.server.HTTPServer((sys.argv[1], 8080), Webhook).serve_forever()
