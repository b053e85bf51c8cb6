//! Generates the code of the gRPC services. `protox` reads their descriptions, so no `protoc` is needed.

fn main() -> Result<(), Box<dyn std::error::Error>> {
    for file in ["proto/store.proto", "proto/greeter.proto"] {
        println!("cargo::rerun-if-changed={file}");
        tonic_prost_build::configure().compile_fds(protox::compile([file], ["proto"])?)?;
    }
    Ok(())
}
