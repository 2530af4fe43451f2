openapi: 3.1.0
info:
  title: Guantong field terminal
  version: "1"
  description: >
    For programs of the same machine. Every call bears the token of the file api-token in the terminal's directory; only this description does not ask for it.
    Times are milliseconds since 1970-01-01 UTC. What is answered 200 is on this terminal's disk.
servers:
  - url: http://127.0.0.1:7480
security:
  - token: []
paths:
  /openapi.yaml:
    get:
      summary: This description
      security: []
      responses: {"200": {description: YAML}}
  /v1/status:
    get:
      summary: How the terminal stands - links, what waits for the home site, the host that stands in for it, open alerts, groups, where it is, the exercise at the site, whether the site has refused it, and the duty_number
      responses: {"200": {description: Status}, default: {$ref: "#/components/responses/Fault"}}
  /v1/inbox:
    get:
      summary: The messages that wait for the user, the oldest first, however many have followed them
      description: >-
        These are the messages to sign for, unread flash messages, and orders. An order has `stands`, and stays until
        it is called off, also when it is signed. `later` has the newest five flash messages that followed one and
        may correct it; `more_later` says that there are more.
      responses: {"200": {description: items}, default: {$ref: "#/components/responses/Fault"}}
  /v1/messages:
    get:
      summary: Messages, the newest first
      parameters:
        - {name: with, in: query, description: sent to this number or by it, schema: {type: integer}}
        - {name: limit, in: query, schema: {type: integer, maximum: 500}}
        - {name: before_hlc, in: query, description: continue after the last one seen, schema: {type: integer}}
        - {name: before_seq, in: query, schema: {type: integer}}
      responses: {"200": {description: items}, default: {$ref: "#/components/responses/Fault"}}
    post:
      summary: Accept a message into this terminal's own outbox
      description: A text that calls for help, such as SOS or 救命, also raises an alert.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [to]
              properties:
                id: {type: string, description: 32 hexadecimal digits; who repeats a request keeps it and the message is accepted once}
                to: {type: array, items: {type: integer}, maxItems: 64, description: "full numbers; the home site's number followed by 0000 is its duty room"}
                text: {type: string}
                precedence: {type: string, enum: [flash-override, flash, immediate, priority, routine]}
                lifetime: {type: integer, description: seconds}
                sign: {type: boolean}
                by: {type: string, description: who holds the terminal}
      responses: {"200": {description: the message and where it is}, default: {$ref: "#/components/responses/Fault"}}
  /v1/messages/{id}:
    get:
      summary: One message, how far it has come, and its receipts
      description: >-
        `names` has the recipients' names by number. A dispatcher has taken a report over once it has a signed
        receipt of the duty room (the home site's number followed by 0000).
      parameters: [{$ref: "#/components/parameters/id"}]
      responses: {"200": {description: the message}, default: {$ref: "#/components/responses/Fault"}}
  /v1/messages/{id}/read:
    post:
      summary: The user has read it
      parameters: [{$ref: "#/components/parameters/id"}, {$ref: "#/components/parameters/by"}]
      responses: {"200": {description: the message}, default: {$ref: "#/components/responses/Fault"}}
  /v1/messages/{id}/sign:
    post:
      summary: The user signs for it
      parameters: [{$ref: "#/components/parameters/id"}, {$ref: "#/components/parameters/by"}]
      responses: {"200": {description: the message}, default: {$ref: "#/components/responses/Fault"}}
  /v1/alerts:
    get:
      summary: Alerts, the newest first
      responses: {"200": {description: items}, default: {$ref: "#/components/responses/Fault"}}
    post:
      summary: Raise an emergency alert
      description: With refused in the answer, the home site refuses this terminal and nobody is alerted. Tell the user to telephone the duty_number, 110 or 119.
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                id: {type: string}
                group: {type: integer}
                text: {type: string}
                lat: {type: number}
                lon: {type: number}
                by: {type: string}
      responses: {"200": {description: the alert}, default: {$ref: "#/components/responses/Fault"}}
  /v1/units:
    get:
      summary: Units that this terminal was told of
      responses: {"200": {description: items}, default: {$ref: "#/components/responses/Fault"}}
  /v1/position:
    put:
      summary: Say where the terminal is
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [lat, lon]
              properties:
                lat: {type: number}
                lon: {type: number}
                accuracy: {type: number, description: metres}
                at: {type: integer}
      responses: {"200": {description: noted}, default: {$ref: "#/components/responses/Fault"}}
  /v1/events:
    get:
      summary: What has changed after an event; waits up to 25 s for something
      parameters: [{name: after, in: query, schema: {type: integer}}]
      responses: {"200": {description: items}, default: {$ref: "#/components/responses/Fault"}}
  /v1/talk:
    get:
      summary: Whether speech is live, who talks, how it stands with the key
      responses: {"200": {description: "state; while the key is pressed also whether the floor was asked for (asks), granted or denied, and whether nothing is recorded any more (over)"}, default: {$ref: "#/components/responses/Fault"}}
  /v1/talk/press:
    post:
      summary: Press the key to talk in a group; what cannot be heard live is kept and sent as a file later
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [group]
              properties:
                group: {type: integer}
                emergency: {type: boolean}
      responses: {"200": {description: state}, default: {$ref: "#/components/responses/Fault"}}
  /v1/talk/release:
    post:
      summary: Release the key
      responses: {"200": {description: how long it was, how much of it did not go out live, and the file that was kept}, default: {$ref: "#/components/responses/Fault"}}
  /v1/reports:
    post:
      summary: Write an incident report. It goes as a flash message with a coded report, which the home site files and signs for
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [to]
              properties:
                id: {type: string, description: a repeated request with the same ID is accepted once; without one the report is 16 octets shorter}
                to: {type: array, items: {type: integer}}
                stage: {enum: [first, follow_up, final]}
                kind: {type: string, description: an event code such as 11A01 or FIRE; a later report without one goes on with the last}
                division: {type: string, description: the county's code; it may be left out}
                lat: {type: number, description: a first report without it has the terminal's position of the last hour}
                lon: {type: number}
                counts: {type: object, description: "dead, missing, injured, severe, trapped, affected, moved, collapsed; absent: not known"}
                supplies: {type: object, description: "communication, power, road, water: works, partly or cut"}
                text: {type: string, description: at most 1024 octets}
                by: {type: string}
      responses: {"200": {description: the message that carries it}, default: {$ref: "#/components/responses/Fault"}}
  /v1/photos:
    post:
      summary: Send a photo; it is made so small that the link carries it in about a minute, and goes with a message by any bearer but the thin ones
      parameters:
        - {name: report, in: query, description: "the ID of a report's message; the photo belongs to it, and needs no to, text and precedence", schema: {type: string}}
        - {name: to, in: query, description: full numbers with commas between them, schema: {type: string}}
        - {name: text, in: query, schema: {type: string}}
        - {name: precedence, in: query, schema: {type: string}}
        - {name: id, in: query, schema: {type: string}}
        - {name: by, in: query, schema: {type: string}}
      requestBody: {required: true, content: {"image/*": {}}}
      responses: {"200": {description: the message with it}, default: {$ref: "#/components/responses/Fault"}}
  /v1/files/{hash}:
    get:
      summary: The content of an attachment. One that is not here yet is asked for by this; until it is here the answer is busy, and how much has come
      parameters:
        - {name: hash, in: path, required: true, schema: {type: string}}
      responses: {"200": {description: the content, content: {application/octet-stream: {}}}, default: {$ref: "#/components/responses/Fault"}}
  /v1/courier:
    get:
      summary: A sealed file of all that the home site is owed, to be carried there by hand (guantong courier import)
      parameters:
        - {name: room, in: query, description: "bytes that the file may have, 1 GiB by default; the most urgent goes first", schema: {type: integer}}
      responses: {"200": {description: the file, content: {application/octet-stream: {}}}, default: {$ref: "#/components/responses/Fault"}}
    post:
      summary: Take what such a file of the home site (guantong courier export) holds for this terminal
      requestBody: {required: true, content: {application/octet-stream: {}}}
      responses: {"200": {description: how many bundles were taken or known}, default: {$ref: "#/components/responses/Fault"}}
components:
  securitySchemes:
    token: {type: http, scheme: bearer}
  parameters:
    id: {name: id, in: path, required: true, schema: {type: string}}
    by: {name: by, in: query, description: who holds the terminal, schema: {type: string}}
  responses:
    Fault:
      description: who is at fault, and why
      content:
        application/json:
          schema:
            type: object
            properties:
              error:
                type: object
                properties: {fault: {type: string}, reason: {type: string}, detail: {type: string}}
