//! The HTTP handlers that render and save a run.

use std::io::Cursor;
use std::path::PathBuf;

use form_urlencoded::Serializer;
use sim_text::{files, outputs};
use sim_view::page::editor::TimelineEditor;
use sim_view::page::query::PageQuery;
use tiny_http::{Header, Method, Request, Response};

use super::guard::{RequestAuthorizer, RequestInfo};

type HttpResponse = Response<Cursor<Vec<u8>>>;

/// Handles one HTTP request. If the response cannot be sent because the client has disconnected, the error is ignored.
pub(super) fn answer(stage: &TimelineEditor<'_>, guard: &RequestAuthorizer, request: Request) {
    let value = |name: &'static str| {
        let header = request.headers().iter().find(|header| header.field.equiv(name));
        header.map(|header| header.value.as_str())
    };
    let info = RequestInfo { target: request.url(), host: value("Host"), origin: value("Origin") };
    let answer = match guard.authorise(info) {
        Some(query) => route(stage, request.method(), query),
        None => text(403, String::new()),
    };
    let _ = request.respond(answer);
}

fn route(stage: &TimelineEditor<'_>, method: &Method, query: &str) -> HttpResponse {
    let answer = match method {
        Method::Get => stage.page(&PageQuery::read(query)).map(|page| {
            with_headers(Response::from_data(page), "Content-Type", "text/html; charset=utf-8")
        }),
        Method::Post => save(stage, query)
            .map(|saved| with_headers(text(303, String::new()), "Location", &format!("?{saved}"))),
        _ => Ok(text(405, String::from("only GET and POST are supported"))),
    };
    answer.unwrap_or_else(|error| text(500, format!("{error:#}")))
}

/// Saves the run described by `query` as a scenario file in the current folder. Returns the query string of the page
/// that the browser should be redirected to.
fn save(stage: &TimelineEditor<'_>, query: &str) -> anyhow::Result<String> {
    let saved = stage.save(&PageQuery::read(query))?;
    let file = unused_path(&saved.stem);
    files::ensure_file_writable(&file)?;
    outputs::create(&file, &sim_scenario::paths::to_store(&saved.text, &file))?;
    let known = form_urlencoded::parse(query.as_bytes()).filter(|(key, _)| key != "saved");
    let saved = file.to_string_lossy();
    Ok(Serializer::new(String::new()).extend_pairs(known).append_pair("saved", &saved).finish())
}

/// Finds an unused file name: `partition-7.yaml`, then `partition-7-2.yaml`, and so on.
fn unused_path(stem: &str) -> PathBuf {
    let first = PathBuf::from(format!("{stem}.yaml"));
    let others = (2_u64..).map(|number| PathBuf::from(format!("{stem}-{number}.yaml")));
    let mut files = std::iter::once(first).chain(others);
    files.find(|file| !file.exists()).expect("some file name is still unused")
}

fn text(status: u16, text: String) -> HttpResponse {
    let answer = Response::from_data(text.into_bytes()).with_status_code(status);
    with_headers(answer, "Content-Type", "text/plain; charset=utf-8")
}

/// Adds a header, along with security headers that stop other sites from reading or framing the response.
fn with_headers(answer: HttpResponse, name: &str, value: &str) -> HttpResponse {
    let kept = [
        ("Cache-Control", "no-store"),
        ("Cross-Origin-Resource-Policy", "same-origin"),
        ("Referrer-Policy", "same-origin"),
        ("X-Content-Type-Options", "nosniff"),
        ("X-Frame-Options", "DENY"),
    ];
    let headers = kept.into_iter().chain([(name, value)]);
    headers.fold(answer, |answer, (name, value)| {
        answer.with_header(Header::from_bytes(name, value).expect("the header is ASCII"))
    })
}
